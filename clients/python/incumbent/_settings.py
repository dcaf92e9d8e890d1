"""Resolves a session's arguments and environment variables."""

import os

_SOCKET_VARIABLE = "INCUMBENT_APPLICATION_SOCKET"
_ALWAYS_ACTIVE_VARIABLE = "INCUMBENT_APPLICATION_ALWAYS_ACTIVE"
_MAX_PATH_BYTES = 107


def resolve_socket(path: str | os.PathLike[str] | None, always_active: bool | None) -> str | None:
    """Returns the path of the socket, or None in always-active mode."""
    variable = os.environ.get(_SOCKET_VARIABLE, "")
    socket = variable if path is None else os.fspath(path)
    if _is_always_active(always_active):
        if socket or variable:
            mode = "always_active=True" if always_active else f"{_ALWAYS_ACTIVE_VARIABLE}=true"
            source = f"the socket path {socket}" if path else f"{_SOCKET_VARIABLE}={variable}"
            raise ValueError(
                f"{mode} conflicts with {source}: remove {mode} to take part in the election, "
                "or remove the socket setting for local development"
            )
        return None
    if not socket:
        raise ValueError(
            f"no session socket is configured: pass its path, or set {_SOCKET_VARIABLE}. "
            f"For local development without an instance, set {_ALWAYS_ACTIVE_VARIABLE}=true."
        )
    if len(os.fsencode(socket)) > _MAX_PATH_BYTES:
        raise ValueError(f"the socket path {socket} is longer than {_MAX_PATH_BYTES} bytes: use a shorter one")
    return socket


def _is_always_active(argument: object) -> bool:
    if isinstance(argument, bool):
        return argument
    if argument is not None:  # The string "false" would otherwise enable the mode.
        raise TypeError(f"always_active must be True, False or None, but it is {argument!r}")
    value = os.environ.get(_ALWAYS_ACTIVE_VARIABLE, "")
    if value.lower() not in ("", "true", "false"):
        raise ValueError(f"{_ALWAYS_ACTIVE_VARIABLE} must be true or false, but it is {value!r}")
    return value.lower() == "true"
