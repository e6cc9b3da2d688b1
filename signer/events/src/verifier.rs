//! Verifies evidence by the rules of its source in the policy, and creates the `ProvenEvent`.

use std::collections::BTreeMap;

use igra_config::{HyperlaneSource, LayerZeroSource, PolicyFile, SourceKind};
use igra_core::{Evidence, Ruling, SourceName, UnixSeconds, VerifiedEvent};
use igra_group::{Approver, Group, GroupId, Network, ReserveRule};
use igra_tx::Payment;

use crate::{
    ProvenEvent, RequestJson, SignedRequest, Submission, VerifierError, VerifyCode, VerifyError,
    approvals::RequestSource,
    hyperlane::{self, BodyFormat, Message},
    layerzero::{self, Packet},
    transfer::ScriptAddresses,
};

/// Verifies payment requests and bridge messages under one policy. A changed policy needs a new verifier.
#[derive(Clone, Debug)]
pub struct Verifier {
    network: Network,
    group: GroupId,
    requests: BTreeMap<String, RequestSource>,
    hyperlane: Vec<(String, HyperlaneSource)>,
    layerzero: Vec<(String, LayerZeroSource)>,
    approvers: Vec<Approver>,
    has_reserve: bool,
    script_addresses: ScriptAddresses,
    policy: PolicyFile,
}

/// The fields of a request that verification has extracted from its evidence.
struct VerifiedFields {
    source: String,
    payment: Payment,
    deadline: Option<UnixSeconds>,
    memo: String,
}

impl Verifier {
    /// The verifier for a group and a checked policy.
    pub fn new(group: &Group, policy: &PolicyFile) -> Result<Self, VerifierError> {
        let (mut requests, mut hyperlane, mut layerzero) = (BTreeMap::new(), Vec::new(), Vec::new());
        for (source, keys) in policy.sources_with_keys() {
            match source.kind {
                SourceKind::Api(api) => drop(requests.insert(source.name, RequestSource::new(&api, &keys)?)),
                SourceKind::Hyperlane(bridge) => hyperlane.push((source.name, bridge)),
                SourceKind::LayerZero(bridge) => layerzero.push((source.name, bridge)),
            }
        }
        Ok(Self {
            network: group.network(),
            group: group.id(),
            requests,
            hyperlane,
            layerzero,
            approvers: policy.approvers.clone(),
            has_reserve: policy.restrictions.reserve.is_some(),
            script_addresses: ScriptAddresses::new(group, policy),
            policy: policy.clone(),
        })
    }

    pub fn policy(&self) -> &PolicyFile {
        &self.policy
    }

    /// Verifies evidence from a peer, or from the database.
    pub fn verify(&self, evidence: &Evidence) -> Result<ProvenEvent, VerifyError> {
        let event = self.prove(evidence.bytes.clone())?;
        if event.source != evidence.source {
            let message = "the evidence was sent under the name of a different source";
            return Err(VerifyError::new(VerifyCode::UnknownSource, message));
        }
        Ok(event)
    }

    /// Whether this policy finds the same payment in the evidence of a request that a later policy has verified. It
    /// ignores the signatures of approvers that only the later policy has.
    pub fn confirms(&self, event: &VerifiedEvent) -> bool {
        let bytes = match (SignedRequest::decode(&event.evidence.bytes), self.requests.get(&event.source.0)) {
            (Ok(signed), Some(source)) => {
                let approvals =
                    source.known_approvals(&signed, &signed.request.hash(self.network, self.group));
                SignedRequest { approvals, ..signed }.encode()
            }
            (Ok(_), None) | (Err(_), _) => event.evidence.bytes.clone(),
        };
        self.prove(bytes).is_ok_and(|own| own.payment == event.payment && own.source == event.source)
    }

    /// Fails if an approval, veto or freeze names an approver's key, but lacks that key's valid signature. The core
    /// decides whether it counts, because the core also knows the approvers and guardians of the previous policy.
    pub fn check_ruling(&self, ruling: &Ruling) -> Result<(), VerifyError> {
        let Some(person) = self.approver(&ruling.public_key) else { return Ok(()) };
        let message = "the signature is not valid for this content and this group";
        let refusal = || VerifyError::at(VerifyCode::InvalidSignature, "signature", message);
        ruling.is_signed_by(person, self.group).then_some(()).ok_or_else(refusal)
    }

    /// The policy's approver with this key.
    pub fn approver(&self, public_key: &str) -> Option<&Approver> {
        self.approvers.iter().find(|person| person.public_key == public_key)
    }

    /// Whether this approver's signature is all that a request of the source needs.
    pub fn may_request_alone(&self, person: &Approver, source: &str) -> bool {
        self.requests.get(source).is_some_and(|source| source.is_enough_alone(&person.name))
    }

    /// Whether the policy has a bridge with this name.
    pub fn is_bridge(&self, source: &str) -> bool {
        let names = self.hyperlane.iter().map(|(name, _)| name);
        names.chain(self.layerzero.iter().map(|(name, _)| name)).any(|name| name == source)
    }

    /// Verifies a client's submission at the time `now`, and creates the evidence that peers will get.
    pub fn verify_submission(
        &self,
        submission: Submission,
        now: UnixSeconds,
    ) -> Result<ProvenEvent, VerifyError> {
        if let Submission::LayerZero(delivery) = &submission {
            delivery.refuse_expired(now)?;
        }
        self.prove(submission.into_evidence(self.network, self.group)?)
    }

    /// Like [`Self::verify_submission`], for the JSON of a request, which needs no clock.
    pub fn verify_json(&self, body: &[u8]) -> Result<ProvenEvent, VerifyError> {
        self.prove(RequestJson::parse(body)?.into_signed(self.network, self.group)?.encode())
    }

    /// Whether the policy lets requests of this source come without a token.
    pub fn needs_no_token(&self, source: &str) -> bool {
        self.requests.get(source).is_some_and(|source| source.without_token)
    }

    /// Whether the policy has this source, and its requests need a token.
    pub fn needs_token(&self, source: &str) -> bool {
        self.requests.get(source).is_some_and(|source| !source.without_token)
    }

    /// The source that would verify this message.
    pub fn source_of(&self, message: &Message<'_>) -> Result<&HyperlaneSource, VerifyError> {
        message.source(&self.hyperlane).map(|(_, source)| source)
    }

    /// How the messages of this route are read. Fails if no Hyperlane source accepts them.
    pub fn body_format(&self, route: hyperlane::Route) -> Result<BodyFormat, VerifyError> {
        let hyperlane::Route { origin, sender, destination } = route;
        let mut sources = self.hyperlane.iter().map(|(_, source)| source);
        if let Some(source) =
            sources.find(|it| (it.origin, it.sender, it.destination) == (origin, sender, destination))
        {
            return Ok(BodyFormat::of(source, self.network));
        }
        let message =
            format!("the policy has no source for messages from {sender} on {origin} to {destination}");
        Err(VerifyError::new(VerifyCode::UnknownRoute, message))
    }

    /// Submissions are first encoded as evidence, so that all members verify the same bytes in the same way.
    fn prove(&self, bytes: Vec<u8>) -> Result<ProvenEvent, VerifyError> {
        let VerifiedFields { source, payment, deadline, memo } = match Submission::from_evidence(&bytes)? {
            Submission::Request(request) => self.request(request)?,
            Submission::Hyperlane(delivery) => self.message(&delivery)?,
            Submission::LayerZero(delivery) => self.packet(&delivery)?,
        };
        let (source, payment) = (SourceName(source), self.script_addresses.check(payment)?);
        let evidence = Evidence { source: source.clone(), bytes };
        Ok(ProvenEvent(VerifiedEvent { payment, source, deadline, memo, evidence }))
    }

    fn request(&self, json: RequestJson) -> Result<VerifiedFields, VerifyError> {
        let signed = json.into_signed(self.network, self.group)?;
        let recipient = signed.request.check(self.network)?;
        let Some(source) = self.requests.get(&signed.request.source) else {
            let message = format!("the policy has no source {:?} for requests", signed.request.source);
            return Err(VerifyError::at(VerifyCode::UnknownSource, "source", message));
        };
        source.check_approvals(&signed, &signed.request.hash(self.network, self.group))?;
        let request = signed.request;
        let is_surplus = self.has_reserve && request.source == ReserveRule::SOURCE;
        if is_surplus && !request.id.starts_with(ReserveRule::ID_PREFIX) {
            let message = format!("an id of this source must start with {:?}", ReserveRule::ID_PREFIX);
            return Err(VerifyError::at(VerifyCode::InvalidId, "id", message));
        }
        let (event, payload) = (request.event_key(self.network), request.payload_hash(&recipient));
        let payment = Payment { event, payload, recipient, amount: request.amount };
        Ok(VerifiedFields {
            source: request.source,
            payment,
            deadline: request.deadline.map(UnixSeconds),
            memo: request.memo,
        })
    }

    fn message(&self, delivery: &hyperlane::Delivery) -> Result<VerifiedFields, VerifyError> {
        let message = Message::parse(&delivery.message.0)?;
        let (name, source) = message.source(&self.hyperlane)?;
        let payment = message.verify(&delivery.metadata.0, source, self.network)?;
        let memo = format!("Hyperlane message {} from {}", message.nonce, message.origin);
        Ok(VerifiedFields { source: name.clone(), payment, deadline: None, memo })
    }

    fn packet(&self, delivery: &layerzero::Delivery) -> Result<VerifiedFields, VerifyError> {
        let packet = Packet::parse(&delivery.packet.0)?;
        let (name, source) = packet.source(&self.layerzero)?;
        let payment = packet.verify(&delivery.attestations, source, self.network)?;
        let memo = format!("LayerZero packet {} from {}, guid {}", packet.nonce, packet.origin, packet.guid);
        Ok(VerifiedFields { source: name.clone(), payment, deadline: None, memo })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Approval, request::tests::request};
    use igra_config::{ApiSource, ApproverScheme, SourceRule};
    use igra_keys::{
        ApproverKey,
        test_keys::{ed25519_key, group, schnorr_key},
    };
    use proptest::prelude::*;

    /// Source `desk` needs two of anna (Schnorr), bo (Ed25519) and cy (Schnorr); source `dev` accepts anything.
    fn verifier() -> Verifier {
        let approver =
            |name: &str, scheme, public_key| Approver { name: name.to_owned(), scheme, public_key };
        let approvers = vec![
            approver("anna", ApproverScheme::Schnorr, schnorr_key(11).public_key().to_string()),
            approver("bo", ApproverScheme::Ed25519, ed25519_key(12).id().to_string()),
            approver("cy", ApproverScheme::Schnorr, schnorr_key(13).public_key().to_string()),
        ];
        let names = approvers.iter().map(|approver| approver.name.clone()).collect();
        let desk =
            SourceRule::new("desk", ApiSource { approvers: names, approvals: 2, ..ApiSource::default() });
        let dev = SourceRule::new("dev", ApiSource { trust_ingress: true, ..ApiSource::default() });
        let policy = PolicyFile { approvers, sources: vec![desk, dev], ..PolicyFile::default() };
        policy.check().unwrap();
        Verifier::new(&group(), &policy).unwrap()
    }

    fn hash() -> [u8; 32] {
        request().hash(Network::Simnet, group().id())
    }

    fn approval(name: &str) -> Approval {
        let signature = match name {
            "anna" => ApproverKey::Schnorr(schnorr_key(11)).sign(&hash()),
            "bo" => ApproverKey::Ed25519(ed25519_key(12)).sign(&hash()),
            _ => ApproverKey::Schnorr(schnorr_key(13)).sign(&hash()),
        };
        Approval { approver: name.to_owned(), signature }
    }

    fn verify(approvals: Vec<Approval>) -> Result<ProvenEvent, VerifyCode> {
        let bytes = SignedRequest { request: request(), approvals }.encode();
        let evidence = Evidence { source: SourceName("desk".to_owned()), bytes };
        verifier().verify(&evidence).map_err(|error| error.code)
    }

    #[test]
    fn any_two_of_three_approvers_are_enough_in_either_scheme() {
        for pair in [["anna", "bo"], ["anna", "cy"], ["bo", "cy"]] {
            let event = verify(pair.map(approval).to_vec()).unwrap();
            assert_eq!(event.payment.amount, request().amount);
            assert_eq!(event.deadline, request().deadline.map(UnixSeconds));
        }
    }

    #[test]
    fn the_core_reads_the_names_of_the_approvers_from_the_evidence() {
        let event = verify(["anna", "cy"].map(approval).to_vec()).unwrap();
        assert_eq!(event.evidence.request_approvers(), ["anna", "cy"]);
    }

    #[test]
    fn an_earlier_policy_counts_the_keys_that_it_knows_under_any_name_and_each_once() {
        let event = verify(["anna", "bo"].map(approval).to_vec()).unwrap();
        let confirms = |signed: &[(&str, &str)]| {
            let named =
                |(name, key): &(&str, &str)| Approval { approver: (*name).to_owned(), ..approval(key) };
            let stranger = Approval { approver: "zoe".to_owned(), signature: [9; 64] };
            let approvals = signed.iter().map(named).chain([stranger]).collect();
            let bytes = SignedRequest { request: request(), approvals }.encode();
            let evidence = Evidence { bytes, ..event.evidence.clone() };
            verifier().confirms(&VerifiedEvent { evidence, ..event.clone().into() })
        };

        assert!(confirms(&[("anna", "anna"), ("bo", "bo")]));
        assert!(confirms(&[("anne", "anna"), ("bo", "cy")]));
        assert!(!confirms(&[("anna", "anna")]));
        assert!(!confirms(&[("anna", "anna"), ("bo", "anna")]));
    }

    #[test]
    fn an_earlier_policy_does_not_confirm_another_payment() {
        let mut event: VerifiedEvent = verify(["anna", "bo"].map(approval).to_vec()).unwrap().into();
        event.payment.amount.0 += 1;
        assert!(!verifier().confirms(&event));
    }

    #[test]
    fn one_approver_is_too_few_and_counts_once() {
        assert_eq!(verify(vec![approval("anna")]), Err(VerifyCode::TooFewApprovals));
        assert_eq!(verify(vec![approval("anna"), approval("anna")]), Err(VerifyCode::MalformedEvidence));
        assert_eq!(verify(vec![]), Err(VerifyCode::TooFewApprovals));
    }

    #[test]
    fn one_bad_or_foreign_signature_makes_the_whole_request_invalid() {
        let bent = Approval { signature: [9; 64], ..approval("bo") };
        assert_eq!(verify(vec![approval("anna"), bent, approval("cy")]), Err(VerifyCode::InvalidSignature));
        let stranger = Approval { approver: "dora".to_owned(), ..approval("cy") };
        assert_eq!(
            verify(vec![approval("anna"), approval("bo"), stranger]),
            Err(VerifyCode::UnknownApprover)
        );
        let borrowed = Approval { approver: "cy".to_owned(), ..approval("anna") };
        assert_eq!(verify(vec![approval("anna"), borrowed]), Err(VerifyCode::InvalidSignature));
    }

    #[test]
    fn a_signature_of_another_request_does_not_count() {
        let mut other = request();
        other.amount = igra_group::Sompi(1);
        let bytes =
            SignedRequest { request: other, approvals: vec![approval("anna"), approval("bo")] }.encode();
        let evidence = Evidence { source: SourceName("desk".to_owned()), bytes };
        assert_eq!(verifier().verify(&evidence).unwrap_err().code, VerifyCode::InvalidSignature);
    }

    #[test]
    fn json_and_evidence_of_one_request_are_one_event() {
        let approvals = ["anna", "bo"].map(approval);
        let by_evidence = verify(approvals.to_vec()).unwrap();
        let json = serde_json::json!({
            "source": "desk", "id": request().id, "recipient": request().recipient, "amountSompi": request().amount.0,
            "deadline": request().deadline, "memo": request().memo,
            "approvals": approvals.map(|a| serde_json::json!({"approver": a.approver, "signature": hex::encode(a.signature)})),
        });
        assert_eq!(verifier().verify_json(json.to_string().as_bytes()), Ok(by_evidence));
    }

    #[test]
    fn evidence_under_another_source_is_refused() {
        let signed = SignedRequest { request: request(), approvals: ["anna", "bo"].map(approval).to_vec() };
        let evidence = Evidence { source: SourceName("dev".to_owned()), bytes: signed.encode() };
        assert_eq!(verifier().verify(&evidence).unwrap_err().code, VerifyCode::UnknownSource);
    }

    #[test]
    fn a_source_that_trusts_ingress_needs_no_approval_and_an_unknown_source_is_rejected() {
        let of = |source: &str| {
            let request = crate::Request { source: source.to_owned(), ..request() };
            let bytes = SignedRequest { request, approvals: vec![] }.encode();
            verifier().verify(&Evidence { source: SourceName(source.to_owned()), bytes })
        };
        assert!(of("dev").is_ok());
        assert_eq!(of("elsewhere").unwrap_err().code, VerifyCode::UnknownSource);
    }

    #[test]
    fn the_refill_key_signs_only_surplus_requests_and_only_while_the_policy_has_its_reserve() {
        let [refill_key, public_key] = [21, 22].map(|key| schnorr_key(key).public_key().to_string());
        let namesake = Approver { name: "refill".to_owned(), scheme: ApproverScheme::Schnorr, public_key };
        let desk = SourceRule::new("desk", ApiSource::signed_by(["refill"]));
        let mut policy =
            PolicyFile { approvers: vec![namesake], sources: vec![desk], ..PolicyFile::default() };
        let without = Verifier::new(&group(), &policy).unwrap();
        policy.restrictions.reserve =
            Some(ReserveRule::new(String::new(), Vec::new(), 1, refill_key.clone(), Default::default()));
        let with = Verifier::new(&group(), &policy).unwrap();

        for (verifier, key, source, id, expected) in [
            (&with, 21, "reserve", "surplus-1", None),
            (&with, 21, "reserve", "invoice-42", Some(VerifyCode::InvalidId)),
            (&with, 21, "desk", "surplus-1", Some(VerifyCode::InvalidSignature)),
            (&with, 22, "reserve", "surplus-1", Some(VerifyCode::InvalidSignature)),
            (&without, 21, "reserve", "surplus-1", Some(VerifyCode::UnknownSource)),
        ] {
            let request = crate::Request { source: source.to_owned(), id: id.to_owned(), ..request() };
            let hash = request.hash(Network::Simnet, group().id());
            let signature = ApproverKey::Schnorr(schnorr_key(key)).sign(&hash);
            let approvals = vec![Approval { approver: "refill".to_owned(), signature }];
            let proven = verifier.prove(SignedRequest { request, approvals }.encode());
            assert_eq!(proven.err().map(|error| error.code), expected, "{source} {id}");
        }
        assert!(with.approver(&refill_key).is_none() && with.needs_token("reserve"));
    }

    #[test]
    fn an_invalid_key_is_reported_with_its_approver() {
        let anna = Approver {
            name: "anna".to_owned(),
            scheme: ApproverScheme::Schnorr,
            public_key: "ff".repeat(32),
        };
        let desk = SourceRule::new("desk", ApiSource::signed_by(["anna"]));
        let policy = PolicyFile { approvers: vec![anna], sources: vec![desk], ..PolicyFile::default() };
        assert_eq!(Verifier::new(&group(), &policy).unwrap_err(), VerifierError("anna".to_owned()));
    }

    proptest! {
        #[test]
        fn no_bytes_make_it_panic(bytes: Vec<u8>) {
            let mut versioned = vec![1];
            versioned.extend(&bytes);
            for bytes in [bytes.clone(), versioned] {
                let _ = verifier().verify(&Evidence { source: SourceName("dev".to_owned()), bytes });
            }
            let _ = verifier().verify_json(&bytes);
        }

        #[test]
        fn no_text_makes_it_panic(text: String, amount in ".{0,30}", recipient in "kaspa(sim|test|)?:[a-z0-9]{0,80}") {
            let json = serde_json::json!({"source": "dev", "id": text, "recipient": recipient, "amountSompi": amount});
            let _ = verifier().verify_json(json.to_string().as_bytes());
            let _ = verifier().verify_json(text.as_bytes());
        }
    }
}
