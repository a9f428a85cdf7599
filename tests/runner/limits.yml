# The groups that are known not to pass, each with the reason. The table of what is tested shows them.
# `make test` leaves them out, and `make test-all` runs them. A loss of data is never a known limit.
{}
