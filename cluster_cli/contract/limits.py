"""Limits above which `cluster status` and the status page report a problem."""

DISK_FULL_PERCENT = 90
MAX_OFFSET_SECONDS = 0.1
MAX_LOG_LAG_SECONDS = 30  # a shorter delay in forwarding logs is normal, such as after the destination restarts
# Warn when a certificate expires within 14 days or within a sixth of its lifetime, whichever is shorter.
WARN_DAYS, WARN_LIFETIME_DIVISOR = 14, 6
