//! Says why a pod is not ready, from the status that Kubernetes has of it.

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

pub(crate) fn why_not_ready(pod: &Pod, secrets: &[Option<&str>], now: Timestamp) -> String {
    if pod.metadata.deletion_timestamp.is_some() {
        return "its pod is being deleted".to_owned();
    }
    let Some(signer) = main_container(pod) else {
        return not_scheduled(pod);
    };
    match (waiting(signer.state.as_ref()), ended(signer)) {
        (Some(("ContainerCreating", _)), _) => creating(pod, secrets, now),
        (Some((_, _)) | None, Some(ended)) => ended,
        (Some((reason, "")), None) => reason.to_owned(),
        (Some((reason, message)), None) => format!("{reason}: {message}"),
        (None, None) => "running, not ready yet: it has reported no failing check".to_owned(),
    }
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

fn creating(pod: &Pod, secrets: &[Option<&str>], now: Timestamp) -> String {
    let started = pod.status.as_ref().and_then(|status| status.start_time.as_ref());
    let seconds = started.map_or(0, |started| now.as_second() - started.0.as_second());
    if seconds < PATIENCE_SECONDS {
        return "its container is being created".to_owned();
    }
    let names: Vec<String> = secrets.iter().flatten().map(|name| format!("Secret {name}")).collect();
    if names.is_empty() {
        return "waiting for its volumes to be mounted: see the pod's Events".to_owned();
    }
    format!("waiting for {} or its PVC to be mounted: see the pod's Events", names.join(", "))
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
