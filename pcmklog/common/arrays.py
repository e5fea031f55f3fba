"""Operations on numpy arrays that several stages need."""

import numpy as np


def sort_distinct(*arrays: np.ndarray | list[int]) -> np.ndarray:
    """Return the distinct values of the arrays, in ascending order.

    Unless it is asked for counts, `np.unique` imports `numpy.ma`, which slows down the start of a command.
    """
    values, _ = np.unique(np.concatenate(arrays), return_counts=True)
    return values
