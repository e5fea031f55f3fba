"""What a node left of its end: a panic, a watchdog, a lack of memory, a pause, or nothing."""
