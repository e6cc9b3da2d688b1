//! Says why a pod is not ready, from the status that Kubernetes has of it.

use igra_status::Finding;
use k8s_openapi::{
    api::core::v1::{ContainerState, ContainerStatus, Pod},
    jiff::Timestamp,
};
use serde_json::Value;

use crate::group::pod::{PATIENCE_SECONDS, condition, main_container};

pub(super) fn is_creating(pod: &Pod) -> bool {
    main_container(pod)
        .and_then(|signer| waiting(signer.state.as_ref()))
        .is_some_and(|(reason, _)| reason == "ContainerCreating")
}

pub(crate) fn why_not_ready(pod: &Pod, secrets: &[Option<&str>], now: Timestamp) -> Finding {
    let cause = match main_container(pod).map(|signer| (waiting(signer.state.as_ref()), ended(signer))) {
        _ if pod.metadata.deletion_timestamp.is_some() => "its pod is being deleted".to_owned(),
        None => not_scheduled(pod),
        Some((Some(("ContainerCreating", _)), _)) if waits_for_volumes(pod, now) => {
            return Finding::WaitsForVolumes {
                secrets: secrets.iter().flatten().map(ToString::to_string).collect(),
            };
        }
        Some((Some(("ContainerCreating", _)), _)) => "its container is being created".to_owned(),
        Some((_, Some(ended))) => ended,
        Some((Some((reason, "")), None)) => reason.to_owned(),
        Some((Some((reason, message)), None)) => format!("{reason}: {message}"),
        Some((None, None)) => "running, not ready yet: it has reported no failing check".to_owned(),
    };
    Finding::PodNotReady { cause }
}

fn not_scheduled(pod: &Pod) -> String {
    match condition(pod, "PodScheduled") {
        Some(scheduled) if scheduled.status != "True" => {
            format!(
                "not scheduled: {}",
                scheduled.message.as_deref().unwrap_or("no Kubernetes node has room for the pod")
            )
        }
        Some(_) | None => "its pod is being started".to_owned(),
    }
}

/// A pod that only waits for its image is ready to start containers.
fn waits_for_volumes(pod: &Pod, now: Timestamp) -> bool {
    let started = pod.status.as_ref().and_then(|status| status.start_time.as_ref());
    started.is_some_and(|started| now.as_second() - started.0.as_second() >= PATIENCE_SECONDS)
        && condition(pod, "PodReadyToStartContainers").is_none_or(|it| it.status != "True")
}

fn waiting(state: Option<&ContainerState>) -> Option<(&str, &str)> {
    let waiting = state?.waiting.as_ref()?;
    Some((waiting.reason.as_deref().unwrap_or("waiting"), waiting.message.as_deref().unwrap_or_default()))
}

/// How the signer ended last, if it has, and its last message.
fn ended(signer: &ContainerStatus) -> Option<String> {
    let terminated = |state: Option<&ContainerState>| state.and_then(|state| state.terminated.clone());
    let ended = terminated(signer.state.as_ref()).or_else(|| terminated(signer.last_state.as_ref()))?;
    let said = ended.message.as_deref().and_then(last_words);
    let how = match (ended.exit_code, ended.reason.as_deref()) {
        (_, Some("OOMKilled")) => "was killed for using too much memory (OOMKilled)".to_owned(),
        (137 | 143, _) => "was killed".to_owned(),
        (0, _) => "exited".to_owned(),
        (code, _) => format!("stopped with exit code {code}"),
    };
    Some(match said {
        Some(said) => format!("{how}: {said}"),
        None => how,
    })
}

/// The last line that is not empty. If it is JSON, only its message and error.
fn last_words(text: &str) -> Option<String> {
    let line = text.lines().rev().map(str::trim).find(|line| !line.is_empty())?;
    let Ok(Value::Object(entry)) = serde_json::from_str(line) else {
        return Some(line.to_owned());
    };
    let fields = entry.get("fields").and_then(Value::as_object).unwrap_or(&entry);
    let words = ["message", "error"].map(|name| fields.get(name).and_then(Value::as_str));
    let words: Vec<&str> = words.into_iter().flatten().collect();
    Some(if words.is_empty() { line.to_owned() } else { words.join(": ") })
}
