"""The log receiver runs rsyslog, and limits the disk space that the stored logs use."""
