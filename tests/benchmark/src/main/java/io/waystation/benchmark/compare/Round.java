package io.waystation.benchmark.compare;

import java.util.function.ToDoubleFunction;

/** Two adjacent turns, which met about the same speed of the machine. */
record Round(Turn a, Turn b) {
    double ratio(ToDoubleFunction<Turn> figure) {
        return figure.applyAsDouble(a) / figure.applyAsDouble(b);
    }
}
