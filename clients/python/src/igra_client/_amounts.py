"""Checks amounts and other integers, so that none of them is ever rounded."""

import re
from decimal import Decimal

SOMPI_PER_KAS = 100_000_000


def to_sompi(kas: str | Decimal) -> int:
    """Converts an amount in KAS, such as "12.5", to sompi."""
    if isinstance(kas, Decimal):
        # Arithmetic would round to the caller's precision. The digits of a huge exponent would fill the memory.
        kas = format(kas, "f" if abs(kas.adjusted()) < 100 else "e")
    if not isinstance(kas, str):
        raise TypeError('pass a Decimal or a string, such as "12.5", because a float cannot hold every amount')
    parts = re.fullmatch(r"([0-9]+)(?:\.([0-9]{1,8})0*)?", kas)
    if not parts:
        raise ValueError(f"{kas!r} is not an amount in KAS: use digits, and at most 8 decimals after a point")
    return int(parts[1] + (parts[2] or "").ljust(8, "0"))


def check_integer(name: str, value: int, least: int, most: int) -> int:
    if not isinstance(value, int) or isinstance(value, bool):
        raise TypeError(f"{name} must be an int, not {type(value).__name__}")
    if not least <= value <= most:
        raise ValueError(f"{name} must be from {least} to {most}, not {value}")
    return value


def check_account(account: int) -> int:
    return check_integer("account", account, 0, 2**32 - 1)


def check_time(name: str, time: int) -> int:
    """Refuses a time after the year 9999, which must be in milliseconds."""
    return check_integer(f"{name}, a Unix time in seconds,", time, 0, 253_402_300_799)
