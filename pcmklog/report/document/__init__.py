"""Arrange the parts of `report/parts/` as documents, with one module for each kind of document.

These modules choose which parts appear, and in which order.  They have no sentences, and neither have the renderers in
`text/`, `markdown/` and `html/document.py`.
"""
