//! Prints the file `messages.txt` of a release: the name of each sample, and its signed message in hex.

#[path = "../tests/released/messages/samples.rs"]
mod samples;

fn main() {
    for (name, message) in samples::all() {
        println!("{name} {}", hex::encode(samples::envelope(&message)));
    }
}
