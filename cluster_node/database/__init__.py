"""The test client of databases, which drills and tests run. No role installs it."""
