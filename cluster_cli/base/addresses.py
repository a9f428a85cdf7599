"""Tell IP addresses from host names."""

from ipaddress import ip_address


def is_address(value: str) -> bool:
    """Return whether the text is an IP address rather than a host name."""
    try:
        ip_address(value)
    except ValueError:
        return False
    return True
