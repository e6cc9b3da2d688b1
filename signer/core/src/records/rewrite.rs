//! Turns records back into the rows that they were read from, for tests.

use super::{
    audit::{AuditLog, Refusals},
    gaps::GapList,
    journal::Journal,
    keys::{accepted_key, parent_key, unseen_key},
    open::Records,
    reading::decode,
    row::{Family, Row},
    versions::Recorded,
};

impl Records {
    /// All rows that read back as these records, in the present version. Tests use it to compare writing with reading.
    /// A signer itself writes each row only once, when it becomes true.
    #[doc(hidden)]
    pub fn rows(&self) -> Vec<Row> {
        // The record is taken apart without `..`, so that no new field can be forgotten here.
        let Self {
            epoch,
            halt,
            halt_stops,
            mark,
            is_copy,
            stops_read,
            quarantine,
            prohibitions,
            signed_policy,
            own_database,
            is_empty: _,
            baseline,
            rulings,
            guardians,
            past,
            first_start,
            interventions,
            events,
            unchecked_dates,
            approvals,
            proposals,
            gaps,
            held_from,
            lost,
            source_names,
            unread,
            is_behind: _,
            disputed,
            statements,
            parents,
            certificates,
            partials,
            outbox,
            volumes,
            cursor,
            settled_below,
            chain,
            dead,
            objections,
            equivocations,
            succession,
            successor,
            audit,
            refusals,
            peer_logs,
            last_promise: _,
            repairs: _,
            // The rows of accepted events stay unchanged on disk.
            accepted: _,
            journal,
        } = self;
        let journal = journal.as_deref();
        let mut rows: Vec<Row> = (*epoch > 0).then(|| Row::epoch(*epoch)).into_iter().collect();
        rows.extend(halt.iter().map(Row::halt));
        rows.extend((!halt_stops.0.is_empty()).then(|| Row::halt_stops(halt_stops)));
        rows.extend((*mark != Default::default()).then(|| Row::mark(mark)));
        rows.extend(is_copy.then(Row::copy));
        rows.extend((*stops_read > 0).then(|| Row::stops_read(*stops_read)));
        rows.extend(quarantine.iter().map(Row::quarantine));
        rows.extend((*prohibitions != Default::default()).then(|| Row::prohibitions(*prohibitions)));
        rows.extend(signed_policy.iter().map(Row::signed_policy));
        rows.extend(own_database.iter().map(Row::own_database));
        rows.extend(baseline.iter().map(Row::baseline));
        rows.extend(rulings.iter().map(Row::ruling));
        rows.extend(guardians.iter().map(|(stop, name)| Row::guardian(stop, name)));
        rows.extend(past.iter().map(Row::past));
        rows.extend(first_start.iter().map(|first_start| Row::first_start(*first_start)));
        rows.extend((!interventions.is_empty()).then(|| Row::interventions(interventions)));
        rows.extend(events.iter().map(|(key, record)| Row::event(key, record, true)));
        rows.extend(unchecked_dates.map(Row::unchecked_dates));
        rows.extend(approvals.values().map(Row::approval));
        rows.extend(proposals.iter().map(|(id, body)| Row::proposal(id, body)));
        rows.extend((*gaps != GapList::default()).then(|| Row::gaps(gaps)));
        rows.extend(held_from.is_some().then(|| Row::gap_hold(*held_from)));
        rows.extend(lost.iter().map(Row::lost_history));
        rows.extend((!source_names.0.is_empty()).then(|| Row::source_names(source_names)));
        rows.extend(unread.is_some().then(|| Row::key_date(*unread)));
        rows.extend(disputed.iter().map(|(event, by)| Row::disputed(event, by)));
        rows.extend(statements.iter().map(|((event, from), said)| Row::statement(event, *from, said)));
        rows.extend(parents.iter().map(|(id, record)| {
            Row::parent(
                id,
                &whole(journal, Family::Proposal, &parent_key(id)).unwrap_or_else(|| record.clone()),
            )
        }));
        rows.extend(certificates.iter().map(|(id, record)| Row::certificate(id, record)));
        rows.extend(partials.values().map(Row::partial));
        rows.extend(outbox.iter().map(|(id, record)| Row::outbox(id, record)));
        rows.extend(volumes.iter().map(|(key, entry)| Row::reservation(key, entry)));
        rows.extend(cursor.iter().map(Row::cursor));
        rows.extend((*settled_below > 0).then(|| Row::settled_below(*settled_below)));
        rows.extend(chain.iter().map(|(id, record)| {
            let whole = |key: &[u8]| whole(journal, Family::Chain, key).unwrap_or_else(|| record.clone());
            match record.unseen {
                true => Row::unseen(id, &whole(&unseen_key(id))),
                false => Row::accepted(id, &whole(&accepted_key(id))),
            }
        }));
        rows.extend(dead.iter().map(|(id, by)| Row::dead(id, by)));
        rows.extend(objections.iter().map(|(key, record)| Row::objection(key, record)));
        rows.extend(equivocations.iter().map(|(member, proofs)| Row::equivocations(*member, proofs)));
        rows.extend(succession.iter().map(Row::succession));
        rows.extend(successor.iter().map(Row::successor));
        rows.extend((*audit != AuditLog::default()).then(|| Row::audit_log(audit)));
        rows.extend((*refusals != Refusals::default()).then(|| Row::refusals(refusals)));
        rows.extend(peer_logs.iter().map(|(member, log)| Row::peer_log(*member, log)));
        rows
    }
}

/// A record as it is on disk. In memory it lacks the whole transaction.
fn whole<T: Recorded>(journal: Option<&dyn Journal>, family: Family, key: &[u8]) -> Option<T> {
    decode(&journal?.get(family, key)?)
}
