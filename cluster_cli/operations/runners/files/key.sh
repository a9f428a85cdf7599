# Print the public key of the work that a runner accepts, if it has been set up.
cat /etc/cluster-runner/work.pub 2>/dev/null || true
