"""Runs a command in a network of its own, in which each UDP packet is late.

Members talk by UDP, and to their Kaspa node and their clients by TCP. So only the members are far apart. Needs root.

    python3 testing/devnet/apart.py ROUND_TRIP_MS COMMAND...
"""

import ctypes
import fcntl
import os
import queue
import struct
import subprocess
import sys
import threading
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
CLONE_NEWNET = 0x40000000

# Sends all UDP of this network into the device. The packets that come back from it are delivered as usual.
ROUTES = """
ip link set lo up
ip link set far up txqueuelen 10000
for setting in route_localnet accept_local; do echo 1 > /proc/sys/net/ipv4/conf/all/$setting; done
for device in all far; do echo 0 > /proc/sys/net/ipv4/conf/$device/rp_filter; done
ip route add default dev far src 127.0.0.1 table 100
ip rule add pref 20 lookup local
ip rule add pref 10 iif lo ipproto udp lookup 100
ip rule del pref 0
"""


def receive(device: int, delay: float, late: queue.SimpleQueue[tuple[float, bytes]]) -> None:
    while packet := os.read(device, 65_536):
        late.put((time.monotonic() + delay, packet))


def deliver(device: int, late: queue.SimpleQueue[tuple[float, bytes]]) -> None:
    while True:
        due, packet = late.get()
        time.sleep(max(0, due - time.monotonic()))
        os.write(device, packet)


def main() -> int:
    if len(sys.argv) < 3 or not sys.argv[1].isdigit():
        sys.exit(__doc__)
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        sys.exit("could not make a network namespace: run this as root")
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", b"far", IFF_TUN | IFF_NO_PI))
    subprocess.run(["sh", "-ec", ROUTES], check=True)
    late: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()
    threading.Thread(target=receive, args=(device, int(sys.argv[1]) / 2_000, late), daemon=True).start()
    threading.Thread(target=deliver, args=(device, late), daemon=True).start()
    return subprocess.run(sys.argv[2:], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
