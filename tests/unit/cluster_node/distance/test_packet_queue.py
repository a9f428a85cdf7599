"""The messages of a netfilter queue. The bytes are those of a little-endian machine."""

import sys

import pytest

from cluster_node.distance.packet_queue import accept_request, bind_request, packet_id

pytestmark = pytest.mark.skipif(sys.byteorder != "little", reason="needs a little-endian machine")


def test_the_queue_is_bound_for_metadata_of_whole_packets() -> None:
    assert bind_request(20) == bytes.fromhex(
        "40000000 0203 0500 00000000 00000000  00 00 0014"
        "0800 0100 01000000  0900 0200 00000000 01000000  0800 0300 00010000"
        "0800 0400 00000004  0800 0500 00000004"
    )


def test_one_verdict_accepts_all_packets_up_to_an_id() -> None:
    assert accept_request(20, 258) == bytes.fromhex(
        "20000000 0303 0100 00000000 00000000  00 00 0014  0c00 0200 00000001 00000102"
    )


def test_the_id_is_found_after_other_attributes() -> None:
    message = "28000000 0003 0000 00000000 00000000  02 00 0014  0500 0900 ff000000  0b00 0100 00000102 0800 00 00"
    assert packet_id(bytes.fromhex(message)) == 258


def test_an_error_message_has_no_packet_id() -> None:
    """An error message from the kernel is not mistaken for a packet.

    The kernel sends the error ENOENT if it is told to accept packets that it has already dropped.
    """
    assert packet_id(bytes.fromhex("14000000 0200 0000 00000000 00000000 feffffff")) is None
