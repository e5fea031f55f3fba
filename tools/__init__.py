"""Tools for developers, which are not part of the installed package.

lab/              runs real clusters, and records the bundles in `sample_logs/lab/`
score/            scores the answers of pcmklog on labelled cases
compare_outputs/  compares the outputs of two commits
docs/             writes the generated pages of the manual
offline/          builds the bundle for an installation without a network

The other modules write generated files, or measure and trace an analysis.
"""
