"""The server of a quorum device: Debian's corosync-qnetd at the switch of a lab."""

from tests.harness import lab as labs


def start(lab: labs.Lab) -> None:
    """Returns when the server listens. It runs until the lab is destroyed."""
    socket = lab.directory / "qnetd.sock"
    lab.hub.start_daemon("qnetd", "corosync-qnetd", "-f", "-4", "-s", "off", "-l", f"{lab.subnet}.254",
                         "-S", f"lock_file={lab.directory}/qnetd.pid,local_socket_file={socket}")
    labs.wait_until(socket.exists, 60, "corosync-qnetd listens")
