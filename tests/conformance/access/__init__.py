"""The steps that show who can get in: as a stranger, on the wire, and with an account that was removed."""

import pytest

pytest.register_assert_rewrite(f"{__name__}.accounts", f"{__name__}.clients")
