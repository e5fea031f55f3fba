"""Word the state of single services and nodes at the end of the logs."""

