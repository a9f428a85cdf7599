"""Settings that make `make test` cheaper. `make drill` runs the same tests without them."""

import os

DRILL = os.environ.get("CLUSTER_DRILL") == "1"  # set by `make drill`: all faults, and ten kills
# A line for topologies. The molecule scenarios and the lab of the README test the services on hardened nodes.
WITHOUT_HARDENING = "" if DRILL else "hardening: {enabled: false}\n"
