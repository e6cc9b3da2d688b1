//! The CEL rules by which the API server checks our resources, each with its error message. `validate` in the operator
//! checks the same rules, and a test of the operator shows that both agree.

use kube::core::{Message, Reason, Rule};

use igra_group::Depths;

const MAX_OF_M_AND_MAJORITY: &str = "[self.threshold, size(self.members) / 2 + 1].max()";

/// For a field on which the group's address depends.
pub(crate) fn of_the_wallet(field: &str) -> Rule {
    let message = format!(
        "{field} is immutable, because the group's address depends on it. If the group has never held \
         funds, delete the SignerGroup and its PVCs, then create the SignerGroup again"
    );
    Rule::new("self == oldSelf").message(message.as_str()).reason(Reason::FieldValueForbidden)
}

pub(crate) fn threshold_at_most_members() -> Rule {
    let message = "'threshold %d is larger than the number of members, %d'.format([self.threshold, size(self.members)])";
    at(".threshold", "self.threshold <= size(self.members)", expression(message))
}

pub(crate) fn quorum_bounds() -> Rule {
    let rule = "!has(self.quorum) || self.quorum >= self.threshold && self.quorum <= size(self.members) \
                && 2 * self.quorum > size(self.members)";
    let message = format!(
        "'quorum must be from %d to %d: at least the threshold and more than half of the members'\
         .format([{MAX_OF_M_AND_MAJORITY}, size(self.members)])"
    );
    at(".quorum", rule, expression(&message))
}

pub(crate) fn mainnet_threshold() -> Rule {
    let rule = "self.network != 'mainnet' || self.threshold >= 2";
    at(".threshold", rule, "mainnet needs a threshold of at least 2")
}

pub(crate) fn key_length_of_scheme() -> Rule {
    let rule = "self.members.all(m, m.publicKey.size() == (self.signatureScheme == 'schnorr' ? 64 : 66))";
    at(
        ".members",
        rule,
        "publicKey must have 64 hex digits with schnorr, and 66 starting with 02 or 03 with ecdsa",
    )
}

pub(crate) fn keys_differ_beyond_sign() -> Rule {
    let rule = "self.signatureScheme != 'ecdsa' || self.members.all(m, m.publicKey.size() != 66 || \
                self.members.exists_one(o, o.publicKey.size() == 66 && o.publicKey.substring(2) == m.publicKey.substring(2)))";
    at(
        ".members",
        rule,
        "two members have public keys that differ only in the first byte, so one private key would count \
         twice",
    )
}

/// The default may be written down later. Every other change is refused.
pub(crate) fn quorum_immutable() -> Rule {
    let default = MAX_OF_M_AND_MAJORITY.replace("self", "oldSelf");
    let rule = format!(
        "has(self.quorum) ? self.quorum == (has(oldSelf.quorum) ? oldSelf.quorum : {default}) \
         : !has(oldSelf.quorum) || oldSelf.quorum == {default}"
    );
    at(".quorum", rule, "quorum is immutable").reason(Reason::FieldValueForbidden)
}

pub(crate) fn node_for_every_local_member() -> Rule {
    let rule = "has(self.kaspaNode) || self.members.all(m, !has(m.local) || has(m.local.kaspaNode))";
    at(
        ".kaspaNode",
        rule,
        "every local member needs a Kaspa node: set spec.kaspaNode, or local.kaspaNode for each member",
    )
}

/// A pod that mounts another member's key as well could sign for both.
pub(crate) fn key_secrets_differ() -> Rule {
    let name = |member: &str| format!("{member}.local.keySecretRef.name");
    let unique = format!("self.members.exists_one(o, has(o.local) && {} == {})", name("o"), name("m"));
    let message = format!(
        "'every local member needs its own keySecretRef; these share one: %s'\
         .format([self.members.filter(m, has(m.local) && !{unique}).map(m, m.name)])"
    );
    let rule = format!("self.members.all(m, !has(m.local) || {unique})");
    at(".members", rule, expression(&message))
}

/// All pods of the group mount the tokens.
pub(crate) fn tokens_apart_from_keys() -> Rule {
    let rule = "!has(self.api.tokensSecretRef) || self.members.all(m, !has(m.local) || \
                m.local.keySecretRef.name != self.api.tokensSecretRef.name)";
    at(
        ".api.tokensSecretRef",
        rule,
        "every pod of the group mounts the API tokens, so they need a Secret that holds no member's keys",
    )
}

/// The default may be written down later. Every other change is refused.
pub(crate) fn depths_immutable() -> Rule {
    let Depths { coin, deposit, settled, final_ } = Depths::default();
    let default = |of: &str| {
        let of = format!("{of}.depths");
        format!(
            "{of}.coin == {coin} && {of}.deposit == {deposit} && {of}.settled == {settled} && {of}.final == {final_}"
        )
    };
    let rule = format!(
        "has(self.depths) ? (has(oldSelf.depths) ? self.depths == oldSelf.depths : {}) \
         : !has(oldSelf.depths) || {}",
        default("self"),
        default("oldSelf")
    );
    at(".depths", rule, "depths are immutable").reason(Reason::FieldValueForbidden)
}

/// An optional field that cannot be added, changed or removed later.
pub(crate) fn set_once(field: &str) -> Rule {
    let rule = format!(
        "has(self.{field}) == has(oldSelf.{field}) && (!has(self.{field}) || self.{field} == oldSelf.{field})"
    );
    at(&format!(".{field}"), rule, format!("{field} is immutable").as_str())
        .reason(Reason::FieldValueForbidden)
}

pub(crate) fn order_of_all_members() -> Rule {
    let rule = "!has(self.scriptOrder) || size(self.scriptOrder) == size(self.members) \
                && self.members.all(m, m.name in self.scriptOrder)";
    at(".scriptOrder", rule, "scriptOrder must name each member exactly once")
}

pub(crate) fn public_keys() -> Rule {
    each(
        "^(0[23])?[0-9a-f]{64}$",
        "a public key must be 64 digits of lower-case hex, or 66 starting with 02 or 03",
    )
}

pub(crate) fn unique_in_members(field: &str) -> Rule {
    let unique = format!("self.exists_one(o, o.{field} == m.{field})");
    let message = format!(
        "'{field} must differ between members; these share one: %s'.format([self.filter(m, !{unique}).map(m, m.name)])"
    );
    // With the reason FieldValueDuplicate, the API server would drop the message.
    Rule::new(format!("self.all(m, {unique})"))
        .message(expression(&message))
        .reason(Reason::FieldValueInvalid)
}

pub(crate) fn members_fixed() -> Rule {
    Rule::new("size(self) == size(oldSelf) && self.all(m, oldSelf.exists(o, o.name == m.name))")
        .message(
            "members cannot be added, removed or renamed (the address depends on them); create a new group \
             and move the funds to it",
        )
        .reason(Reason::FieldValueForbidden)
}

pub(crate) fn local_or_remote() -> Rule {
    Rule::new("has(self.local) != has(self.remote)").message(expression(
        "'member ' + self.name + (has(self.local) ? ' has both local and remote' : ' has neither local nor remote') \
         + '; exactly one is needed'",
    ))
}

pub(crate) fn member_name() -> Rule {
    // A dash would let group a-b, member c and group a, member b-c share the name a-b-c.
    Rule::new("self.matches('^[a-z0-9]+$')")
        .message("a member's name may contain lower-case letters and digits only")
}

pub(crate) fn member_name_free() -> Rule {
    Rule::new("!(self in ['api', 'gossip', 'node', 'policy'])")
        .message("this name is reserved (api, gossip, node, policy)")
}

pub(crate) fn public_key_hex() -> Rule {
    Rule::new("self.matches('^(0[23])?[0-9a-f]{64}$')").message(
        "publicKey must be lower-case hex: 64 digits (x-only, schnorr), or 66 starting with 02 or 03 (ecdsa)",
    )
}

pub(crate) fn hex64(field: &str) -> Rule {
    Rule::new("self.matches('^[0-9a-f]{64}$')")
        .message(format!("{field} must be 64 digits of lower-case hex").as_str())
}

pub(crate) fn host_ports() -> Rule {
    each(
        r"^(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$",
        "an address must be host:port, for example gamma.example.org:31120",
    )
}

pub(crate) fn endpoints() -> Rule {
    each(
        r"^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$",
        "an endpoint must be grpc://host:port",
    )
}

/// A network can be written in one form only, so that every program reads the same one.
pub(crate) fn networks() -> Rule {
    let wrong = "!isCIDR(e) || string(cidr(e)) != e";
    let message = format!(
        "'a network must be a canonical CIDR such as 10.0.0.0/8 or fd00::/8; wrong: \
         %s'.format([self.filter(e, {wrong})])"
    );
    Rule::new(format!("!self.exists(e, {wrong})")).message(expression(&message))
}

pub(crate) fn object_name() -> Rule {
    Rule::new("self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')").message(
        "a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a \
         letter or digit",
    )
}

pub(crate) fn quantity(field: &str) -> Rule {
    Rule::new("self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))")
        .message(format!("{field} must be a positive quantity, for example 10Gi or 500m").as_str())
}

pub(crate) fn tokens_or_none() -> Rule {
    Rule::new("has(self.tokensSecretRef) != has(self.auth)")
        .message("set tokensSecretRef, or set auth: none if everyone who can reach the port may call the API")
}

pub(crate) fn not_the_admin_port() -> Rule {
    Rule::new("self != 9090").message("port 9090 is reserved for health checks and metrics")
}

pub(crate) fn depths_rising() -> Rule {
    Rule::new("self.coin <= self.settled && self.settled <= self.final && self.deposit <= self.final")
        .message("depths must satisfy coin <= settled <= final and deposit <= final")
}

pub(crate) fn kas(field: &str) -> Rule {
    Rule::new("self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')").message(
        format!(
            "{field} must be an amount of KAS in quotes with at most 8 decimals, for example \"1500\" or \
             \"0.5\""
        )
        .as_str(),
    )
}

pub(crate) fn min_at_most_max() -> Rule {
    let rule = "!has(self.min) || !has(self.max) || !isQuantity(self.min) || !isQuantity(self.max) \
                || quantity(self.min).compareTo(quantity(self.max)) <= 0";
    at(".min", rule, "min is larger than max")
}

pub(crate) fn one_window() -> Rule {
    Rule::new("has(self.seconds) != (has(self.utcDay) && self.utcDay)")
        .message("set exactly one of seconds and utcDay: true")
}

pub(crate) fn duration(field: &str) -> Rule {
    Rule::new("self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')")
        .message(format!("{field} must be a duration, for example 30s, 90m, 24h or 1h30m").as_str())
}

pub(crate) fn longest_deadline() -> Rule {
    // A text that is not a duration breaks the rule `duration` only.
    let rule = "!has(self.deadline) || !self.deadline.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') || \
                self.deadline == '' || duration(self.deadline) <= duration(has(self.api) ? '720h' : '87600h')";
    at(".deadline", rule, "deadline must be at most 720h (30 days), or 87600h for a bridge")
}

pub(crate) fn approvals_at_most_approvers() -> Rule {
    let rule = "self.approvals <= size(self.approvers)";
    at(".approvals", rule, "approvals is larger than the number of approvers")
}

pub(crate) fn approvals_or_trust() -> Rule {
    let rule = "self.approvals >= 1 || self.trustIngress";
    at(".approvals", rule, "at least 1 approval is needed, or trustIngress: true for development")
}

pub(crate) fn trust_or_approvals() -> Rule {
    let rule = "!self.trustIngress || self.approvals == 0";
    at(".trustIngress", rule, "trustIngress replaces approvals: set only one of them")
}

pub(crate) fn source_approvers_exist() -> Rule {
    let rule = "!has(self.sources) || self.sources.all(s, !has(s.api) || s.api.approvers.all(a, \
                has(self.approvers) && self.approvers.exists(p, p.name == a)))";
    at(".sources", rule, "a source names an approver that is not listed in spec.approvers")
}

pub(crate) fn unique_approver_keys() -> Rule {
    Rule::new("self.all(a, self.exists_one(o, o.publicKey == a.publicKey))")
        .message("publicKey must differ between approvers")
}

pub(crate) fn addresses() -> Rule {
    each("^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$", "not a Kaspa address")
}

pub(crate) fn anyone_or_list() -> Rule {
    let rule = "!has(self.anyone) || !self.anyone || !has(self.allow) || size(self.allow) == 0";
    at(
        ".anyone",
        rule,
        "anyone: true allows every address, so allow would have no effect: set only one of them",
    )
}

pub(crate) fn token_or_approvals() -> Rule {
    let rule = "!self.trustIngress || !has(self.withoutToken) || !self.withoutToken";
    at(
        ".withoutToken",
        rule,
        "withoutToken cannot be combined with trustIngress: with neither a token nor an approver's \
         signature required, everyone could pay",
    )
}

pub(crate) fn one_kind_of_source() -> Rule {
    Rule::new("[has(self.api), has(self.hyperlane), has(self.layerzero)].exists_one(set, set)")
        .message("a source needs exactly one of api, hyperlane and layerzero")
}

pub(crate) fn contract() -> Rule {
    Rule::new("self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')")
        .message("must be 40 or 64 digits of hex, with or without 0x")
}

pub(crate) fn threshold_at_most(list: &str) -> Rule {
    let rule = format!("self.threshold <= size(self.{list})");
    at(".threshold", rule, format!("threshold is larger than the number of {list}").as_str())
}

/// These decoders need the field, and the others do not use it.
pub(crate) fn with_decoders(field: &str, decoders: &[&str]) -> Rule {
    let message = format!("set {field} with the decoder {}, and with no other", decoders.join(" or "));
    at(&format!(".{field}"), format!("has(self.{field}) == (self.decoder in {decoders:?})"), message.as_str())
}

pub(crate) fn first_nonce_never_lower() -> Rule {
    Rule::new("self >= oldSelf")
        .message(
            "firstNonce cannot be lowered, because the group may pay old messages again. If the higher \
             value was a mistake, remove the source and then add it again",
        )
        .reason(Reason::FieldValueForbidden)
}

pub(crate) fn payment_immutable() -> Rule {
    let fields = ["groupRef", "source", "id", "recipient", "amount", "deadline", "memo"];
    Rule::new(fields.map(|field| format!("self.{field} == oldSelf.{field}")).join(" && "))
        .message("only approvals can change, because the group may already have accepted this request")
        .reason(Reason::FieldValueForbidden)
}

fn at(field: &str, rule: impl Into<String>, message: impl Into<Message>) -> Rule {
    Rule::new(rule).message(message).field_path(field).reason(Reason::FieldValueInvalid)
}

/// Every text in a list must match the pattern. The message names those that do not.
fn each(pattern: &str, words: &str) -> Rule {
    let message = format!("'{words}; wrong: %s'.format([self.filter(e, !e.matches('{pattern}'))])");
    Rule::new(format!("self.all(e, e.matches('{pattern}'))")).message(expression(&message))
}

fn expression(text: &str) -> Message {
    Message::Expression(text.to_owned())
}
