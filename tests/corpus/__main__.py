"""Score labelled bundles: `python -m tests.corpus FOLDER... [--update]`."""

import sys

from tests.corpus.scoring import main

sys.exit(main())
