"""Generate the keys of Ceph."""

import base64
import os
import struct
import time


def new_key() -> str:
    """Return a key in the format of ceph-authtool: its type (AES), time, length and 16 random bytes."""
    return base64.b64encode(struct.pack("<HIIH", 1, int(time.time()), 0, 16) + os.urandom(16)).decode()
