"""Set up all unit tests.

This makes the Ansible collection importable as `ansible_collections`, the name by which its plugins import each
other. It also removes Hypothesis's time limit for property tests.
"""

import gc
import sys
from pathlib import Path

from hypothesis import settings

sys.path.insert(0, str(Path(__file__).parents[2] / "cluster_cli" / "collections"))
gc.set_threshold(100_000)  # as in `cluster`; frequent collections would take a tenth of the time
settings.register_profile("patient", deadline=None)
settings.load_profile("patient")
