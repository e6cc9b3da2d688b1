//! Formats amounts, times and ids for people.

use igra_api::RequestStop;
use igra_config::text::visible;
use igra_core::{UnixSeconds, rounded_duration};
use igra_group::Sompi;
use maud::{Markup, html};

use crate::date;

/// How many last characters of an address or id are always shown, because people compare them.
const TAIL: usize = 8;

/// `1 234 567.5`, with narrow spaces that do not break.
pub(super) fn grouped(amount: Sompi) -> String {
    let text = amount.to_kas();
    let (whole, decimals) = text.split_at(text.find('.').unwrap_or(text.len()));
    thousands(whole) + decimals
}

pub(super) fn thousands(digits: &str) -> String {
    let mut grouped = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            grouped.push('\u{202f}');
        }
        grouped.push(digit);
    }
    grouped
}

/// An amount in running text.
pub(super) fn kas(amount: Sompi) -> String {
    format!("{}\u{a0}KAS", grouped(amount))
}

/// Groups the digits of the KAS amounts in a text from the core.
pub(super) fn regrouped(text: &str) -> String {
    let mut parts = text.split(" KAS");
    let mut grouped = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let start = grouped.rfind(' ').map_or(0, |space| space + 1);
        match Sompi::from_kas(&grouped[start..]) {
            Ok(amount) => grouped.replace_range(start.., &kas(amount)),
            Err(_) => grouped.push_str(" KAS"),
        }
        grouped.push_str(part);
    }
    grouped
}

/// `5 min ago` or `in 5 min`, with the exact time as a tooltip.
pub(super) fn relative(at: UnixSeconds, now: UnixSeconds) -> Markup {
    let text = match (now.0.saturating_sub(at.0), at.0.saturating_sub(now.0)) {
        (0, 0) => "now".to_owned(),
        (ago, 0) => format!("{}\u{a0}ago", duration(ago)),
        (_, until) => format!("in\u{a0}{}", duration(until)),
    };
    time(at, &text)
}

/// The day, or [`relative`] for the last two days.
pub(super) fn roughly(at: UnixSeconds, now: UnixSeconds) -> Markup {
    if now.0.saturating_sub(at.0) < 2 * 86_400 { relative(at, now) } else { time(at, &date::day(at)) }
}

/// Date and time, in UTC.
pub(super) fn exact(at: UnixSeconds) -> Markup {
    time(at, &for_people(at))
}

fn time(at: UnixSeconds, text: &str) -> Markup {
    html! { time datetime=(date::time(at)) title=(for_people(at)) { (text) } }
}

pub(super) fn for_people(at: UnixSeconds) -> String {
    date::time(at).replace('T', " ").replace('Z', " UTC")
}

pub(super) fn duration(seconds: u64) -> String {
    rounded_duration(seconds, ["days", "h", "min", "s"]).replace(' ', "\u{a0}")
}

/// An address or an id. If there is little room, the middle is hidden, but copying it still copies all of it.
pub(super) fn id(text: &str) -> Markup {
    let tail = text.char_indices().rev().nth(TAIL - 1).map_or(0, |(place, _)| place);
    let (head, tail) = text.split_at(tail);
    html! { span.id title=(text) { span { (head) } span { (tail) } } }
}

/// Formats a sentence from the core, with the commands between backticks as code.
pub(super) fn prose(text: &str) -> Markup {
    html! {
        @for (place, part) in regrouped(&visible(text)).split('`').enumerate() {
            @if place % 2 == 0 { (part) } @else { code { (part) } }
        }
    }
}

/// Who has cancelled or vetoed a request, and why. A reason is a person's own text, so it is not formatted as prose.
pub(super) fn stops(stops: &[RequestStop]) -> Markup {
    html! { @for stop in stops { p { "The request was " bdi { (visible(&stop.to_string())) } "." } } }
}

/// `1 payment`, `2 000 payments`.
pub(super) fn count(number: usize, thing: &str) -> String {
    let ending = if number == 1 { "" } else { "s" };
    format!("{} {thing}{ending}", thousands(&number.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reason_of_a_veto_is_escaped() {
        let shown = stops(&[RequestStop::veto("cy", "<b>`1234567`\u{202e}")]).into_string();

        assert!(shown.contains(r"&lt;b&gt;`1234567`\u{202e}"), "{shown}");
    }

    #[test]
    fn a_duration_has_the_largest_unit_of_which_there_are_two() {
        let shown =
            [0, 119, 120, 7_199, 7_200, 172_799, 172_800].map(|it| duration(it).replace('\u{a0}', "_"));

        assert_eq!(shown, ["0_s", "119_s", "2_min", "119_min", "2_h", "47_h", "2_days"]);
    }

    #[test]
    fn amounts_are_grouped_by_thousands_before_the_point_only() {
        let shown = |sompi| grouped(Sompi(sompi)).replace('\u{202f}', "_");
        assert_eq!(shown(0), "0");
        assert_eq!(shown(99_900_000_000), "999");
        assert_eq!(shown(100_000_000_000), "1_000");
        assert_eq!(shown(123_456_712_345_678), "1_234_567.12345678");
        assert_eq!(shown(1), "0.00000001");
        assert_eq!(regrouped("900000 KAS"), kas(Sompi(90_000_000_000_000)));
        assert_eq!(regrouped("3 listed"), "3 listed");
        let sentence = "pay 1000 KAS, and not much KAS or 2500.5 KAS";
        let expected = "pay 1_000 KAS, and not much KAS or 2_500.5 KAS";
        assert_eq!(regrouped(sentence).replace('\u{202f}', "_").replace('\u{a0}', " "), expected);
    }

    #[test]
    fn times_are_relative_with_the_exact_time_as_a_tooltip() {
        let now = UnixSeconds(1_797_520_816);
        let told = |at: u64| relative(UnixSeconds(at), now).into_string().replace('\u{a0}', " ");
        let text = |at: u64| told(at).split_once('>').unwrap().1.replace("</time>", "");
        assert_eq!(
            told(now.0 - 90),
            "<time datetime=\"2026-12-17T15:18:46Z\" title=\"2026-12-17 15:18:46 UTC\">90 s ago</time>"
        );
        assert_eq!(text(now.0), "now");
        assert_eq!(text(now.0 - 7_199), "119 min ago");
        assert_eq!(text(now.0 - 7_200), "2 h ago");
        assert_eq!(text(now.0 + 172_800), "in 2 days");
        assert_eq!(
            roughly(UnixSeconds(now.0 - 90), now).into_string().replace('\u{a0}', " "),
            told(now.0 - 90)
        );
        assert!(roughly(UnixSeconds(now.0 - 172_800), now).into_string().contains(">2026-12-15<"));
        assert!(told(u64::MAX).contains("9999-12-31"));
    }

    #[test]
    fn an_id_in_any_characters_is_shown_whole_in_two_parts() {
        assert_eq!(id("kaspa:qqabcdefgh").into_string().matches("<span>").count(), 2);
        assert!(id("kaspa:qqabcdefgh").into_string().contains("<span>kaspa:qq</span><span>abcdefgh</span>"));
        assert!(id("kurz").into_string().contains("<span></span><span>kurz</span>"));
        assert!(id("überäußerst").into_string().contains("<span>übe</span><span>räußerst</span>"));
    }
}
