"""Limits above which `cluster status` and the status page report a problem."""

DISK_FULL_PERCENT = 90
MAX_OFFSET_SECONDS = 0.1
MAX_LOG_LAG_SECONDS = 30  # a shorter delay in shipping logs is normal, for example after the destination restarted
# Warn when a certificate's remaining validity is below both 14 days and a sixth of its lifetime.
WARN_DAYS, WARN_LIFETIME_DIVISOR = 14, 6
