"""The measurements of `make bench`. The package itself compares `cluster up` with other tools."""
