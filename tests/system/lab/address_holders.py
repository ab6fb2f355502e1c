"""Prints the last byte of the MAC address that answers ARP requests for an address, whenever it differs from the one before.

usage: address_holders.py INTERFACE ADDRESS

Two machines that have the address at the same time appear alternately.
"""

import select
import socket
import sys
import time

ETHERTYPE_ARP = 0x0806
INTERVAL_SECONDS = 0.1


def main():
    """Asks until the process is killed."""
    interface, address = sys.argv[1], socket.inet_aton(sys.argv[2])
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETHERTYPE_ARP)) as link:
        link.bind((interface, ETHERTYPE_ARP))
        # The sender is 0.0.0.0, so the request changes no ARP cache.
        request = bytes.fromhex("0001 0800 06 04 0001") + link.getsockname()[4] + bytes(10) + address
        last = None
        while True:
            link.sendto(request, (interface, ETHERTYPE_ARP, 0, 0, b"\xff" * 6))
            time.sleep(INTERVAL_SECONDS)
            while select.select([link], [], [], 0)[0]:
                packet = link.recv(64)
                if packet[14:18] == address and packet[13] != last:
                    last = packet[13]
                    print(last, flush=True)


if __name__ == "__main__":
    main()
