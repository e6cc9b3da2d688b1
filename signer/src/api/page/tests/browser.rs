//! Tests the page in a real browser, in the sizes of a phone and a desktop, in light and dark mode.

use std::{env, fs, path::Path, time::Duration};

use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use super::{OPEN, READ, busy, driver::Browser, empty, serve, sick, tokens};

const PHONE: u32 = 375;
const DESK: u32 = 1_280;

/// If it names a folder, a picture of each page goes there.
const PICTURES: &str = "IGRA_TEST_PICTURES";

/// Finds texts with too little contrast to their background (WCAG 2, level AA).
const FAINT: &str = r#"
    const parts = colour => colour.match(/[\d.]+/g).map(Number);
    const light = colour => {
        const [r, g, b] = parts(colour).map(part => part / 255)
            .map(part => part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4);
        return 0.2126 * r + 0.7152 * g + 0.0722 * b;
    };
    const ground = element => {
        const colour = getComputedStyle(element).backgroundColor;
        return parts(colour)[3] === 0 ? ground(element.parentElement) : colour;
    };
    const faint = [], texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
        const text = texts.currentNode.data.trim(), element = texts.currentNode.parentElement;
        if (!text || !element.checkVisibility() || element.matches("progress, script, style")) continue;
        const [a, b] = [light(getComputedStyle(element).color), light(ground(element))];
        const contrast = (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
        if (contrast < 4.5) faint.push(`${contrast.toFixed(1)}: ${text}`);
    }
    return faint;
"#;

/// Finds elements that reach beyond the window, so that a reader would have to scroll sideways.
const TOO_WIDE: &str = r#"
    const wide = [...document.body.querySelectorAll("*")].filter(element =>
        element.getBoundingClientRect().right > innerWidth + 0.5 && !element.closest(".id, .spoken"));
    const whole = document.documentElement.scrollWidth > innerWidth ? ["the page"] : [];
    return [...whole, ...wide.map(element => element.outerHTML.slice(0, 200))];
"#;

/// Finds texts that reach out of their cell of a table, and so lie on the next one.
const OVERPRINTED: &str = r#"
    return [...document.querySelectorAll("th, td")]
        .filter(cell => cell.scrollWidth > cell.clientWidth).map(cell => cell.innerText);
"#;

/// Finds payments that do not show the id under which they were asked for.
const WITHOUT_ID: &str = r#"
    return [...document.querySelectorAll(".payments tbody th")]
        .map(cell => cell.innerText).filter(text => !/request-\d+/.test(text));
"#;

/// Finds what a person with a screen reader or a keyboard would miss.
const UNTOLD: &str = r#"
    const untold = [], all = selector => [...document.querySelectorAll(selector)];
    for (const one of ["html[lang]", "header", "main", "footer", "h1"])
        if (all(one).length !== 1) untold.push(`${all(one).length} of ${one}`);
    const levels = all("h1, h2, h3").map(heading => Number(heading.tagName[1]));
    levels.forEach((level, place) => { if (level > (levels[place - 1] ?? 0) + 1) untold.push(`heading ${place}`); });
    for (const cell of all("th")) if (!cell.scope) untold.push(cell.outerHTML);
    for (const part of all("section, progress")) {
        const named = part.ariaLabel || document.getElementById(part.getAttribute("aria-labelledby"))?.textContent;
        if (!named) untold.push(part.outerHTML);
    }
    const ids = all("[id]").map(element => element.id);
    ids.forEach((id, place) => { if (ids.indexOf(id) !== place) untold.push(`a second ${id}`); });
    return untold;
"#;

#[tokio::test]
async fn everybody_can_read_the_page_on_any_screen_by_day_and_by_night() {
    let browser = Browser::start().await;
    for (name, trio) in [("busy", busy()), ("empty", empty()), ("sick", sick())] {
        let served = serve(trio, OPEN).await;
        for (width, dark) in [(PHONE, false), (PHONE, true), (DESK, false), (DESK, true)] {
            browser.look(width, dark).await;
            browser.open(&format!("http://{}/", served.address)).await;
            keep(&browser, &format!("{name}-{width}-{}", if dark { "dark" } else { "light" })).await;
            for (what, script) in [
                ("faint", FAINT),
                ("too wide", TOO_WIDE),
                ("overprinted", OVERPRINTED),
                ("without id", WITHOUT_ID),
                ("untold", UNTOLD),
            ] {
                assert_eq!(browser.run(script).await, json!([]), "{what} at {width}, dark: {dark}, {name}");
            }
        }
    }
    assert_eq!(browser.complaints().await, [] as [String; 0]);
}

async fn keep(browser: &Browser, name: &str) {
    if let Some(folder) = env::var_os(PICTURES) {
        fs::write(Path::new(&folder).join(format!("{name}.png")), browser.picture().await).unwrap();
    }
}

/// Waits until a script in the page returns something true.
async fn until(browser: &Browser, script: &str) {
    let seen = async {
        // The page refreshes itself from time to time, and also when its tab comes to the front.
        let look = format!("document.dispatchEvent(new Event('visibilitychange')); return {script}");
        while browser.run(&look).await != json!(true) {
            sleep(Duration::from_millis(100)).await;
        }
    };
    timeout(Duration::from_secs(30), seen).await.unwrap_or_else(|_| panic!("never: {script}"));
}

#[tokio::test]
async fn the_page_updates_without_scrolling_and_says_when_the_signer_is_silent() {
    let browser = Browser::start().await;
    let served = serve(busy(), tokens()).await;
    browser.look(PHONE, false).await;
    browser.open(&format!("http://treasurer:{READ}@{}/", served.address)).await;
    browser.run("scrollTo(0, 300); window.isTheSame = true").await;

    served.trio.lock().unwrap().ask("payroll", 2, "777", "News");

    until(&browser, "document.body.innerText.includes('777\\u00a0KAS')").await;
    assert_eq!(browser.run("return [isTheSame, scrollY]").await, json!([true, 300]));
    assert_eq!(browser.complaints().await, [] as [String; 0]);
    drop(served);
    until(&browser, "!document.getElementById('stale').hidden").await;
    let told = browser.run("return document.getElementById('stale').innerText").await;
    assert!(told.as_str().unwrap().starts_with("No response from this signer since"), "{told}");
}

#[tokio::test]
async fn an_address_that_does_not_fit_is_copied_as_a_whole() {
    let browser = Browser::start().await;
    let served = serve(empty(), OPEN).await;
    browser.look(PHONE, false).await;
    browser.open(&format!("http://{}/", served.address)).await;

    let copied = browser
        .run("getSelection().selectAllChildren(document.querySelector('.funds .id')); return String(getSelection())")
        .await;

    assert_eq!(copied, Value::from(served.trio.lock().unwrap().group.wallet().address().to_string()));
}
