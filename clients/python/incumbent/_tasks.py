"""Waiting in asyncio without abandoning what is awaited."""

import asyncio


async def finish[T](future: asyncio.Future[T]) -> T:
    """Awaits the future without canceling it. A cancellation of the caller is raised once the future is done."""
    cancellation = None
    while not future.done():
        try:
            await asyncio.wait([future])
        except asyncio.CancelledError as error:
            cancellation = error
    if cancellation is not None:
        raise cancellation
    return future.result()
