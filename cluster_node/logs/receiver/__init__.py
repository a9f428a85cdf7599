"""The log receiver: runs rsyslog, and limits the disk space that its files use."""
