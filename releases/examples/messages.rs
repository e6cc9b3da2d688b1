//! Prints the file `messages.txt` of a release: the name of each sample, and its signed message in hex.

use igra_releases::samples;

fn main() {
    for (name, message) in samples::all() {
        println!("{name} {}", hex::encode(samples::envelope(&message)));
    }
}
