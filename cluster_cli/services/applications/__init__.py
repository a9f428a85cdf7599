"""Connection settings for the applications of the user."""
