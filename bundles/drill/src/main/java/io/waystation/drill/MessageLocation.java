package io.waystation.drill;

/** The location of a stored message: its broker group, queue and offset. */
public record MessageLocation(String group, int queue, long offset) {

    @Override
    public String toString() {
        return group + "/" + queue + "@" + offset;
    }
}
