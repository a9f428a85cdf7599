"""Programs that run next to a database server (role doorbell).

The program `doorbell` is an HTTP health check that reports whether the server accepts reads and writes. A second
program stops the server if it hangs on a full disk.
"""
