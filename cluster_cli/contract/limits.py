"""Limits above which `cluster status` and the status page report a problem."""

DISK_FULL_PERCENT = 90
MAX_OFFSET_SECONDS = 0.1
LOGS_BEHIND_SECONDS = 30  # a shorter delay in shipping logs is normal, for example after the destination restarted
# Warn 14 days before a certificate expires, but not before the last sixth of its lifetime.
WARN_DAYS, WARN_SHARE = 14, 6
