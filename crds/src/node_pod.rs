//! Recognises the pod of a member's Kaspa node by its URL, for the operator and for `igra`.

/// The name of the StatefulSet, the Service and the PodDisruptionBudget of the nodes that `igra init --dir` writes.
pub const KASPAD: &str = "kaspad";

/// A pod of a StatefulSet.
#[derive(Debug, PartialEq, Eq)]
pub struct NodePod {
    /// The StatefulSet's name and an ordinal.
    pub name: String,
    /// The StatefulSet's headless Service.
    pub service: String,
    pub namespace: String,
}

impl NodePod {
    /// The node that a member lists first, unless another member lists it first too. `nodes` has the public key and the
    /// node URLs of each local member.
    pub fn of_member<'a>(
        nodes: impl Iterator<Item = (&'a str, &'a [String])>,
        public_key: &str,
    ) -> Option<Self> {
        let pods = nodes.filter_map(|(key, urls)| Some((key, Self::at(urls.first()?)?)));
        let (mut own, others): (Vec<_>, Vec<_>) = pods.partition(|(key, _)| *key == public_key);
        own.pop().map(|(_, pod)| pod).filter(|pod| others.iter().all(|(_, other)| other != pod))
    }

    fn at(url: &str) -> Option<Self> {
        let host = url.strip_prefix("grpc://")?.rsplit_once(':')?.0.to_ascii_lowercase();
        let labels = Vec::from_iter(host.split('.'));
        // Without `svc`, a host such as node-1.example.org has the same form. Only the URLs of `igra init` may omit it.
        let ([name, service, namespace, "svc", ..] | [name, service @ KASPAD, namespace]) = labels[..] else {
            return None;
        };
        let (_set, ordinal) = name.rsplit_once('-')?;
        ordinal.parse::<u32>().is_ok().then(|| Self {
            name: name.to_owned(),
            service: service.to_owned(),
            namespace: namespace.to_owned(),
        })
    }
}
