"""Parse timestamps: those of log headers (`stamps`) and any that people and programs write (`times`)."""
