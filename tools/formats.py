"""Rewrite the `*.expected.tsv` files of sample_logs/formats: `python -m tools.formats`.  Review the diff."""

from tests.support.formats import expected, logs, reading


def main() -> None:
    """Write what each sample log reads as today."""
    for log in logs():
        expected(log).write_text(reading(log), "utf-8")


if __name__ == "__main__":
    main()
