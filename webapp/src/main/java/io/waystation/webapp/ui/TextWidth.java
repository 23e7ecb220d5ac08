package io.waystation.webapp.ui;

/** Estimates the width of text in a grid, for columns that the browser does not measure. */
final class TextWidth {
    static final int CELL_PADDING_PX = 22;

    private static final int LETTER_PX = 7;
    private static final int CAPITAL_PX = 9;
    private static final int IDEOGRAPH_PX = 13;

    private TextWidth() {}

    static int px(String text) {
        int width = 0;
        for (int i = 0; i < text.length(); i++) {
            width += px(text.charAt(i));
        }
        return width;
    }

    private static int px(char character) {
        if (Character.isIdeographic(character)) {
            return IDEOGRAPH_PX;
        }
        return Character.isLowerCase(character) || character == ' ' ? LETTER_PX : CAPITAL_PX;
    }
}
