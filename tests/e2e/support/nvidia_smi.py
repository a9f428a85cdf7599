#!/usr/bin/python3
"""A stand-in for nvidia-smi, after its manual. It reports the GPUs in /etc/stand-in-gpus.json."""

import json
import sys
from pathlib import Path

DEFAULTS = {
    "memory.total": "81559",
    "memory.used": "4",
    "ecc.errors.uncorrected.volatile.total": "0",
    "retired_pages.pending": "[N/A]",
    "remapped_rows.failure": "No",
}
NAME, LOST_CODE, USAGE_CODE = "Stand-in GPU", 15, 2


def main(arguments: list[str], state: Path = Path("/etc/stand-in-gpus.json")) -> int:
    rows = [DEFAULTS | row for row in json.loads(state.read_text())]
    working = [row for row in rows if not row.get("lost")]
    if arguments == ["-q", "-x"]:
        print('<?xml version="1.0" ?>\n<!DOCTYPE nvidia_smi_log SYSTEM "nvsmi_device_v12.dtd">\n<nvidia_smi_log>')
        for row in working:
            tags = {"product_name": NAME, "uuid": row["uuid"], "minor_number": row["minor"]}
            print("<gpu>", *(f"<{tag}>{text}</{tag}>" for tag, text in tags.items()), "</gpu>")
        print("</nvidia_smi_log>")
    elif arguments == ["-L"]:
        print(*(f"GPU {row['minor']}: {NAME} (UUID: {row['uuid']})" for row in working), sep="\n")
    elif arguments[1:] == ["--format=csv,noheader,nounits"]:
        for row in rows:
            values = ", ".join(row[field] for field in arguments[0].removeprefix("--query-gpu=").split(","))
            print(values if row in working else "Unable to determine the device handle for GPU: Unknown Error")
    else:
        return USAGE_CODE
    return 0 if working == rows else LOST_CODE


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
