"""The generated Python behind `@refines` and `ClientOf`, which lets a property run the methods of another class."""
