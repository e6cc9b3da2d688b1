//! Tests which URLs the client accepts.

use igra_api::client::Url;

#[test]
fn a_url_may_have_a_port_a_prefix_and_a_slash_at_its_end() {
    for (text, shown) in [
        ("http://alpha:8080", "alpha:8080"),
        ("http://alpha:8080/", "alpha:8080"),
        ("https://pay.example.org", "pay.example.org:443"),
        ("HTTPS://pay.example.org/igra/alpha//", "pay.example.org:443/igra/alpha"),
        ("http://[::1]/igra", "[::1]:80/igra"),
    ] {
        assert_eq!(text.parse::<Url>().unwrap().to_string(), shown);
    }
}

#[test]
fn a_url_that_would_be_misread_is_refused() {
    for text in [
        "alpha:8080",
        "ftp://a",
        "http://",
        "http://a:99999",
        "http://me:pw@a",
        "http://a/?b=c",
        "http://a/#b",
        "",
    ] {
        assert!(text.parse::<Url>().is_err(), "{text}");
    }
}
