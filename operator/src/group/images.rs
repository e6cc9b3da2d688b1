//! The images that signers may run. A signer's pod mounts its member's keys, so a group can only name an image that the
//! operator was installed with.

#[derive(Clone, Debug)]
pub struct SignerImages {
    /// The image of groups that do not name one.
    pub default: String,
    /// Other images that a group may name.
    pub others: Vec<String>,
}

impl SignerImages {
    pub fn only(image: &str) -> Self {
        Self { default: image.to_owned(), others: Vec::new() }
    }

    /// The image of a group, by the one that it names in its specification. The texts must be equal: with another tag
    /// or registry it is another image.
    pub fn choose(&self, named: Option<&str>) -> Result<String, String> {
        let Some(named) = named else { return Ok(self.default.clone()) };
        if named == self.default || self.others.iter().any(|other| other == named) {
            return Ok(named.to_owned());
        }
        let known: Vec<&str> =
            std::iter::once(&self.default).chain(&self.others).map(String::as_str).collect();
        Err(format!(
            "{named} is not one of the images that the operator was installed with ({}), and only those may \
             read the members' keys; remove spec.image, or add the image to signerImages in the values of \
             the operator's chart",
            known.join(", ")
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_group_may_name_only_a_listed_image() {
        let images = SignerImages { default: "signer:1".to_owned(), others: vec!["signer:2".to_owned()] };
        for (named, chosen) in
            [(None, "signer:1"), (Some("signer:1"), "signer:1"), (Some("signer:2"), "signer:2")]
        {
            assert_eq!(images.choose(named).as_deref(), Ok(chosen));
        }
        for other in ["signer:3", "signer", "elsewhere/signer:1", "signer:1 ", ""] {
            let why = images.choose(Some(other)).unwrap_err();
            assert!(why.contains("(signer:1, signer:2)"), "{why}");
        }
    }
}
