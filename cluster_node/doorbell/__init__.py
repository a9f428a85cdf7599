"""Programs that run next to a database server (role doorbell).

The "doorbell" is an HTTP health check that reports whether the server accepts reads and writes. A second program
handles a full disk.
"""
