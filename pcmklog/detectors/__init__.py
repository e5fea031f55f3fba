"""What rules are made of besides their function: tables, event patterns, and the candidates that they detect."""
