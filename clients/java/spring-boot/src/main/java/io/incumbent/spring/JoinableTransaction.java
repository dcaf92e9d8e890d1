package io.incumbent.spring;

import io.incumbent.client.Fence;
import io.incumbent.client.SurroundingTransaction;

/** A Spring transaction that fenced work can join, whether or not its manager is a bean. */
interface JoinableTransaction extends SurroundingTransaction {

    /** Makes the commit check the fence. */
    void add(Fence fence);
}
