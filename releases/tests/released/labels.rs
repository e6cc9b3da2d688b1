//! The names of variants are labels of metrics, codes in answers, and names in the store. None may change.

use strum::VariantNames;

#[test]
fn every_variant_keeps_its_name() {
    keeps(
        &igra_operator::Class::ALL.map(|variant| variant.as_str()),
        "conflict transient forbidden quota invalid foreign",
    );
    keeps(igra_config::Role::VARIANTS, "submit read halt admin");
    keeps(igra_core::Awaited::VARIANTS, "node migration elsewhere coins history");
    keeps(
        igra_core::messages::OpenError::VARIANTS,
        "size version other_group unknown_member signature unknown_kind",
    );
    keeps(
        &igra_core::MessageKind::ALL.map(|variant| variant.as_str()),
        "hello status announce propose approve refuse certificate partial final hint digest body \
         ask_history history health audit ability lapsed former_sources reopen first_paid",
    );
    keeps(
        igra_core::AuditFact::VARIANTS,
        "policy taken refused approved signed assembled accepted taken_back final closed deposited \
         cancelled halted intervened quarantined quarantine_left payments_ended predecessor_moved log_cut \
         own_log_cut refused_more",
    );
    keeps(
        &igra_core::OpenState::ALL.map(|variant| variant.as_str()),
        "in_progress held lacks_funds funds_under_way refused stuck accepted",
    );
    keeps(
        igra_core::Alarm::VARIANTS,
        "equivocation own_promise_unknown own_epoch_unknown own_partial_bad sign_failed combine_failed \
         paid_twice log_cut own_log_cut",
    );
    keeps(
        igra_core::Ignored::VARIANTS,
        "malformed newer_version duplicate old_epoch own_message unknown_event unknown_proposal known_event \
         final_event closed_event replayed denied not_the_proposer stale_view early_view other_config \
         mismatch bad_partial too_many verify_failed unknown_member unknown_transaction nothing_to_sign \
         stopped too_large nothing_to_clear other_halt nothing_to_draw not_followed not_asked nothing_lost \
         missing_too_short maybe_paid not_in_doubt awaits_history other_successor asked_too_much",
    );
    keeps(
        &igra_core::DenialCode::ALL.map(|variant| variant.as_str()),
        "source_unknown amount_zero amount_unpayable amount_below_min amount_above_max \
         destination_not_allowed volume_exceeded deadline_passed cancelled unproven disputed \
         destination_denied history_missing id_of_other_source",
    );
    keeps(igra_core::HaltCause::VARIANTS, "own_key second_copy paid_twice combine administrator");
    keeps(
        igra_core::QuarantineCause::VARIANTS,
        "promise_unknown epoch_unknown store_empty signature_unknown backup other_volume store_behind \
         coins_unexplained",
    );
    keeps(
        igra_core::RefusalCode::VARIANTS,
        "unknown_event final accepted expired policy held check spent anchor same_transaction \
         node_not_synced stopped no_void_reason starting quarantined tags moved reserved predecessor",
    );
    keeps(
        &igra_events::VerifyCode::ALL.map(|variant| variant.as_str()),
        "malformed_json malformed_request malformed_evidence evidence_too_large wrong_network wrong_group \
         unknown_source invalid_id invalid_memo amount_zero amount_invalid invalid_recipient \
         unknown_approver duplicate_approver invalid_signature too_few_approvals malformed_message \
         unknown_route nonce_too_low duplicate_signer too_few_signatures attestation_expired \
         undecodable_body",
    );
    keeps(&igra_group::Network::ALL.map(|variant| variant.as_str()), "mainnet testnet-10 devnet simnet");
}

#[test]
fn every_family_keeps_its_position_because_keys_contain_it() {
    let names = igra_core::Family::ALL.map(|family| family.name()).join(" ");
    let released = "meta event approval proposal certificate partial outbox volume chain tombstone held ring live \
                    spend paid audit";
    assert!(names.starts_with(released), "{names}");
}

fn keeps(names: &[&str], released: &str) {
    for name in released.split(' ') {
        assert!(names.contains(&name), "{name} is not among {names:?}");
    }
}
