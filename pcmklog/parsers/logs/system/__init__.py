"""The header formats of the operating system: syslog, the journal, the kernel and service managers."""
