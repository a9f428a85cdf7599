"""The part of the service that handles shares. One node of the passive site keeps copying the files with rsync."""
